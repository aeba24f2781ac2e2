<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite id="0" package="runbook" name="prove restore.yml: problems" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="1" failures="0" errors="0" skipped="0" time="1.500">
<properties/>
<testcase classname="restore.yml" name="checks passed" time="1.500"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="1" package="runbook" name="prove restore.yml: failure scenarios" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="19" failures="10" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="restore.yml" name="no fault: 1 scenario" time="0.000"></testcase>
<testcase classname="restore.yml" name="action rejected: 2 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 1" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="action fails before taking effect: 2 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 1" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="action fails after partly taking effect: 2 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 2" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="action takes effect but reports a failure: 2 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 2" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="connection lost before the action: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="connection lost after the action: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="connection lost, host continues: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="host unreachable, then recovers: 2 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 2" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="disk full: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="action delivered twice: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="restored data corrupted: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="leader changes: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="kubelet restarted: 2 scenarios" time="0.000"></testcase>
<testcase classname="restore.yml" name="controller killed: 40 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 14" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="two faults: 1130 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 506" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="two controllers killed: 4 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 4" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="controller killed, journal lost: 14 scenarios" time="0.000"><failure message="scenarios that violate an invariant: 6" type="invariant-violation"></failure></testcase>
<testcase classname="restore.yml" name="538 failed scenarios with the same cause (the shortest is shown)" time="0.000"><failure message="the run reports a rollback, but etcd1:/etc/kubernetes/left is a different file instead of absent" type="invariant-violation">action fails after partly taking effect on etcd1: run `touch /etc/kubernetes/left`
outcome: the run was rolled back because etcd1 could not run `touch /etc/kubernetes/left` in step 1 (Touch it without an undo): injected
state: applied
VIOLATION: the run reports a rollback, but etcd1:/etc/kubernetes/left is a different file instead of absent
hint: check that the `undo` of each command reverses everything that the command does</failure></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
</testsuites>
