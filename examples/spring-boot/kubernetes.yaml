# The service on Kubernetes. It needs a cluster named demo in the same namespace. See docs/guides/java.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
spec:
  replicas: 1
  selector:
    matchLabels: {app: payments}
  template:
    metadata:
      labels: {app: payments}
    spec:
      containers:
        - name: payments
          image: example/payments:dev
          imagePullPolicy: IfNotPresent
          env:
            # The Secret has the address, the CA and the token.
            - {name: KV_CREDENTIALS, value: /etc/kv}
          volumeMounts:
            - {name: kv, mountPath: /etc/kv, readOnly: true}
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: 8080}
            timeoutSeconds: 6
      volumes:
        - name: kv
          secret: {secretName: demo-app}
