# The operator with a standby manager.
resources:
- ../../demo/operator
components:
- ../../../config/standby
