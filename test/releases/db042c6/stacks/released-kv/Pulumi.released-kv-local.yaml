encryptionsalt: v1:kbsa2XkCK1M=:v1:qYTaqiUCp/Mt5Fs/:vfoLYGIhPANGeSXPHUYi+yFiNREtGw==
config:
  orrery:rootSecret:
    secure: v1:8LRq6nsuKBFOGd27:c0f5PBQzlsD1TwK9Pj60w1MCzJHopZBOUlH29ZoK9HRLG/JKLG/M9fJjPx5ZJlDReZ2p4V/VOLGga89VmjFBwB1QaXtAs/12jerofP15rbg=
  orrery:experiment: released-kv.json
  orrery:target: local
