name: own-program
description: A key-value network of Orrery beside resources of one's own
runtime:
  name: nodejs
  options:
    typescript: false # Node.js strips the types itself
