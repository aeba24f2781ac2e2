<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite id="0" package="runbook" name="validate restore.yml: problems" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="2" failures="2" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="runbooks/restore.yml" name="unknown-step: there is no step type &quot;stopp-etcd&quot;" time="0.000"><failure message="there is no step type &quot;stopp-etcd&quot;" type="unknown-step">runbooks/restore.yml:3:5: error[unknown-step]: there is no step type "stopp-etcd"
 3 |     stopp-etcd: {}
   |     ^^^^^
  = did you mean stop-etcd?
</failure></testcase>
<testcase classname="restore.yml" name="unknown-tag: no step has the tag &quot;x&quot;" time="0.000"><failure message="no step has the tag &quot;x&quot;" type="unknown-tag">error[unknown-tag]: no step has the tag "x"
  = known: a, b
</failure></testcase>
<system-out>cp1: warning[no-space]: &lt;1 GiB is free | of 4
</system-out>
<system-err/>
</testsuite>
</testsuites>
