heap: 256m
javaOptions: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
zones: {enabled: true}
logins:
  external:
    existingSecret: logins
    rules: {user.alice: roles=quorummq-admin}
plugins:
  - className: Gatekeeper
    properties: {forbidden: contraband}
    volume:
      configMap: {name: gatekeeper}
lib:
  configMap: {name: library}
backup: {enabled: true}
monitoring:
  dashboard: {enabled: true}
settings:
  # A build machine stalls for longer than a production machine.
  ReplicationPlugin: {initial-shards: 3, rehearsals: 0, election-timeout-millis: 1500}
