encryptionsalt: v1:ane9y19DPOU=:v1:4PtE1r5dK3vK3wp3:yW4CyDUD2FIVewzFJRealJVaVT+wiw==
config:
  orrery:rootSecret:
    secure: v1:2Z7nhD8FP1ttIfg4:FAA3VmD0Kk8cNf6gm8Aj+UFK5ZqS9K2u4L7xutcMPaeaM4H95cOK/1uyonWFFSRxy/qM3iIad7fTCgX+fAIdb9sesd4Sa3eLYMxxPvMWAj4=
  orrery:experiment: released-quorum.json
  orrery:target: local
