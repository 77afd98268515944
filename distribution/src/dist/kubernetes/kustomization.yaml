apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - quorummq.yaml
images:
  # Set the name and tag under which you pushed the image built from ../Dockerfile.
  - name: quorummq
    newName: quorummq
    newTag: local
