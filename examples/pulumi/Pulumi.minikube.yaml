config:
  orrery:target: minikube
