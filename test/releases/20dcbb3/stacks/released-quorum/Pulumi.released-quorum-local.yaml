encryptionsalt: v1:Uh/upDT1SlY=:v1:czIAXjzztTipI3/X:JqfiIXah4NXUnUaYCfoNvOYKWCiiHw==
config:
  orrery:rootSecret:
    secure: v1:lzPQSU1o1of8X0UH:v6/P4sMvABDYaPqA8kM/WCHpBOUkyjbDQ9Pnb99oERNIrhM9dugadH3XiI5/cTQLqKOmHMtK9uqduWjIlyOviTzpjeUubdKbVvhN41O5tKc=
  orrery:experiment: released-quorum.json
  orrery:target: local
