encryptionsalt: v1:Xvd9MBnTB40=:v1:pazT+csTOH65hDnG:WcBtj9u24Q1giX+ny2Pg9/Pr0v74Mg==
config:
  orrery:rootSecret:
    secure: v1:BFxiwYGq0g0qfuoL:ACHEi3FF0CL5CUNdjrIO7fcJUm9qAIv+ZMs97XTRpRhRNe5DXKoBm0sSQehGbs9O71t39rdta2JbzARTH57wqCH/XYRfvhwcpXnxzu/81s0=
  orrery:experiment: released-quorum.json
  orrery:target: local
