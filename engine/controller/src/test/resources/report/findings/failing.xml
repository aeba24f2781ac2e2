<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite id="0" package="runbook" name="apply restore.yml: problems" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="1" failures="0" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="restore.yml" name="checks passed" time="0.000"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="1" package="runbook" name="apply restore.yml: 1. Make folders" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="2" failures="0" errors="0" skipped="0" time="0.300">
<properties/>
<testcase classname="1. Make folders" name="etcd1" time="0.100"></testcase>
<testcase classname="1. Make folders" name="etcd2" time="0.200"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="2" package="runbook" name="apply restore.yml: 2. Stop every member" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="2" failures="2" errors="0" skipped="0" time="5.000">
<properties/>
<testcase classname="2. Stop every member" name="etcd1" time="3.000"><failure message="could not stop etcd.service: the connection is lost" type="action-failed">    because: the connection is lost</failure></testcase>
<testcase classname="2. Stop every member" name="etcd2" time="2.000"><failure message="could not stop etcd.service: it ended with status 1" type="action-failed">    because: it ended with status 1
    command: systemctl stop etcd
    status:  1
    stderr:  Failed to stop
    stderr:  see journal</failure></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="3" package="runbook" name="apply restore.yml: rollback" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="2" failures="1" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="roll back 2. Stop every member" name="etcd1" time="0.000"><failure message="could not undo: stop etcd.service: it ended with status 1" type="action-failed">    because: it ended with status 1
    command: systemctl stop etcd
    status:  1
    stderr:  Failed to stop
    stderr:  see journal</failure></testcase>
<testcase classname="roll back 2. Stop every member" name="etcd2" time="0.000"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="4" package="runbook" name="apply restore.yml: outcome" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="1" failures="1" errors="0" skipped="0" time="5.600">
<properties/>
<testcase classname="restore.yml" name="the run succeeds" time="5.600"><failure message="Manual intervention required" type="stuck">  etcd1: could not start etcd.service  [Stop every member]
    because: it ended with status 1
    command: systemctl stop etcd
    status:  1
    stderr:  Failed to stop
    stderr:  see journal</failure></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
</testsuites>
