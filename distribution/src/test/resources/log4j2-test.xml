<?xml version="1.0" encoding="UTF-8"?>
<!-- What tests of the product tell: their figures, and warnings. The CMQ SDK logs each failed call, of which we make many. -->
<Configuration status="ERROR">
  <Appenders>
    <Console name="console" target="SYSTEM_OUT">
      <PatternLayout pattern="%d{HH:mm:ss.SSS} %-5level [%logger{1.}] %msg%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="io.quorummq.system" level="INFO"/>
    <Logger name="io.quorummq.queues" level="INFO"/>
    <Logger name="io.quorummq.model" level="INFO"/>
    <Logger name="io.quorummq.content" level="INFO"/>
    <Logger name="io.quorummq.mqtt" level="INFO"/>
    <Logger name="io.quorummq.upgrade" level="INFO"/>
    <Logger name="com.qcloud.cmq" level="OFF"/>
    <Root level="ERROR">
      <AppenderRef ref="console"/>
    </Root>
  </Loggers>
</Configuration>
