encryptionsalt: v1:FIK+0xBtefU=:v1:hH2IEFKiSauPsx5s:i9TThZbu3eQFtY9pV80E6Uoy/SmqXQ==
config:
  orrery:rootSecret:
    secure: v1:GCwbRpTRnH3uMobA:IGvXJT0cvUYOZtrmjULFFlLKjitY/rgMLiBiY/8P+Nnefin2fQVKvWu7W9WdGQKwA2nQ4zNRNaie8EWnVnWKPONJtYf/6CdnH0ibxGImzaM=
  orrery:experiment: released-kv.json
  orrery:target: local
