encryptionsalt: v1:zzLteELhcho=:v1:He9apO4RHpTcMEv5:S19OEjttubibDCZeTQoqeKw1JZKaog==
config:
  orrery:rootSecret:
    secure: v1:pY3tNNTMqeetRRP+:P1AE5/Oja6v0YM64kjQnSDRIL2Bc6O7/xE22nl+/fBeH3XhZOQD4mnsFF7FNZOQTDEUjn3ISviJ6R7CdriSHghxsHUIgAI1CKS2A45jIEJY=
  orrery:experiment: released-ceramic.json
  orrery:target: local
