resources:
- service_account.yaml
- role.yaml # generated from the markers in controllers/
- role_binding.yaml
- user_roles.yaml
- metrics_reader_role.yaml
