name: gated-program
description: A Network, a Run that passes, a Run that fails, and a release
runtime:
  name: nodejs
  options:
    typescript: false # Node.js strips the types itself
main: index.mts
