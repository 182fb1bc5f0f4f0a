encryptionsalt: v1:V4NXG63DYOU=:v1:COSGw3KE5ShUQfaS:S88AD3Jj75yKSzl7EJhtgW5F4i85aQ==
config:
  orrery:rootSecret:
    secure: v1:RIOu75CROXjnLZbB:uDizJ5VGYmvzO4lIz5MpRUbLP8NkOkEbcUIMEDZQwY2cTtoXcIL9PbqX1nMPtr6oKShOnK1dOKHevn+1zNCvnI0HQ7mZsMJLtqtDl+EeBL0=
  orrery:experiment: released-quorum.json
  orrery:target: local
