encryptionsalt: v1:dEaPeGch/NU=:v1:b136ttRxWTe8lxVB:CfImDer+zZXbei6gLgg93VF7WRMgUw==
config:
  orrery:rootSecret:
    secure: v1:vXXBNPOfxWN+0s3Q:RpLRMmmaOldTfzlpDfrlwPNtwi0jdZCvrT9hg6OdY4i4u4KE0DMUZjbybsI0AUy3Qn/1PCG5HvY7FAYeggbgRLwitI5QvVJ5iYTvAMAZKsQ=
  orrery:experiment: released-kv.json
  orrery:target: local
