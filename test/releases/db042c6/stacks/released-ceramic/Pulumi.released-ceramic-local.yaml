encryptionsalt: v1:li0yubPxAjw=:v1:MizojrQQDdD+7bZA:aF2sgGOQerqNhqA+zjV7/M7nkgApig==
config:
  orrery:rootSecret:
    secure: v1:Ywrahjm2LHvZkNp8:+ftamfK5KY0DaRrTA7dwaZzG9EHU6J5NgajkFVvt3Kx+3fAZ/GduOESqWEGZkjFkzixHASU1XEwunzzacMYcW27NSPzv3JCmxvaGNy2HwZw=
  orrery:experiment: released-ceramic.json
  orrery:target: local
