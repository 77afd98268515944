apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorummq.metadata" (list . "") | nindent 2 }}
spec:
  # A data shard has three replicas however many nodes there are.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "quorummq.selector" . | nindent 6 }}
