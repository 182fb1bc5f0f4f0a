apiVersion: v2
name: validators
description: A network of CometBFT validators that runs the example key-value application
version: 1.0.0
appVersion: v0.38.21
