apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - quorummq.yaml
images:
  # Where you have pushed the image of ../Dockerfile, and its tag.
  - name: quorummq
    newName: quorummq
    newTag: local
