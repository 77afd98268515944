<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests print only errors. -->
<Configuration status="ERROR">
  <Appenders>
    <Console name="console" target="SYSTEM_OUT">
      <PatternLayout pattern="%d{HH:mm:ss.SSS} %-5level [%logger{1.}] %msg%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="ERROR">
      <AppenderRef ref="console"/>
    </Root>
  </Loggers>
</Configuration>
