<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="sinkproof" tests="4" failures="1" errors="0">
  <testsuite name="cloudtasks/&lt;x&gt; (documented)" tests="4" failures="1" errors="0" skipped="1">
    <properties>
      <property name="seeds" value="1-40"/>
      <property name="runs" value="40"/>
      <property name="counted" value="12"/>
      <property name="with a violation" value="3"/>
      <property name="expected" value="holds"/>
      <property name="verdict" value="fails"/>
      <property name="digest" value="0x0000000000000abc"/>
    </properties>
    <testcase classname="cloudtasks/&lt;x&gt;" name="at-least-once (documented)"/>
    <testcase classname="cloudtasks/&lt;x&gt;" name="no-silent-loss (documented)">
      <failure type="no-silent-loss" message="record 5: a\x01\xff&lt;b&gt;&amp;&quot;']]&gt;&#10;|*">
  broken: no-silent-loss; in the same run: ownership
    a \xff&lt;b&gt;&amp;&quot;']]&gt; |*
    seed 13, 1 choice (9 as found):
      link.latency/writer0#3 = twice: it takes longer
    decided by: 2.000 s  a \xff&lt;b&gt;&amp;&quot;']]&gt; |*
    replay: sinkproof replay 'a b' --seed 13
      </failure>
    </testcase>
    <testcase classname="cloudtasks/&lt;x&gt;" name="crash (documented)">
      <skipped>known from the baseline</skipped>
    </testcase>
    <testcase classname="cloudtasks/&lt;x&gt;" name="verdict (documented)"/>
  </testsuite>
</testsuites>
