# Runs a second manager on another node. See docs/operations/high-availability.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- budget.yaml
patches:
- path: manager_patch.yaml
