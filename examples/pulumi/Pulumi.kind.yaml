config:
  orrery:target: kind
