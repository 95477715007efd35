apiVersion: v1
kind: Service
metadata:
  name: spawnery-agent
spec:
  clusterIP: None
  ports:
  - name: agents
    port: 9443
    targetPort: agents
  selector:
    app.kubernetes.io/component: manager
    app.kubernetes.io/name: spawnery-operator
status:
  loadBalancer: {}
