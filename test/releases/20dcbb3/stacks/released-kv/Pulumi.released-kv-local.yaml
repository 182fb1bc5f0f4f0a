encryptionsalt: v1:JHmi46Ir8gw=:v1:SBBVEZ2D7Vov+lYl:Lq//PGYp1PMwQQKi2GpBDKErpjeA7Q==
config:
  orrery:rootSecret:
    secure: v1:xhVzO32jE8F4yNDY:Rj6xwk5hI0P6fu2mLQF/hV0PuETKhWMk+Z5ltN+jDp8HbhHIAxavV25CiWtwRejCXiGDKSWuR+qKITuPFldAyzHSi0beXz69Nf9+N4yBAYg=
  orrery:experiment: released-kv.json
  orrery:target: local
