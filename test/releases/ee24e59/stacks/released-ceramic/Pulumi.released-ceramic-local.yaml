encryptionsalt: v1:WtbLR//OXfY=:v1:bJf+r+XzSWxvr1x9:fIMMD/n0i7ydfXx32dbCgX0PcQicGg==
config:
  orrery:rootSecret:
    secure: v1:ok9OIhHYVnIo9YuQ:O+wZBNtZ7vnTKhSMtl9NDtT4RnSoQdTP+DVpSopRf6ZfcnPIJzPWj11oPqUR/7Z3ff8jGOeId9l+hQWeIT/kE8fDm/ajQ4+nXx3hIdqUtP4=
  orrery:experiment: released-ceramic.json
  orrery:target: local
