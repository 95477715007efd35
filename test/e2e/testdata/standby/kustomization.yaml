resources:
- ../../../demo/operator
components:
- ../../../../config/standby
