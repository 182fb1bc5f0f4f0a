encryptionsalt: v1:7iDIHwvayOU=:v1:o1Bi3ZFKMITRmmYN:LJtPU/0bgB2lXHElLdFFb1RTo2US/w==
config:
  orrery:rootSecret:
    secure: v1:HK9yccMzbgaUFyLx:V9M4H7LTdR60nstiUjY9r+f47eMvLlgSb/CThKZ3ctxlnRs+IsctDzgsTCthjDk5Q/lkVSdzjc1XGPH+Y7TvSsYJvPVkDASx6ba9I5Us8W0=
  orrery:experiment: released-ceramic.json
  orrery:target: local
