encryptionsalt: v1:Gy/fsMQyojE=:v1:zovKCcsFOq/WNdMi:+9KJEWKu0nH2Lb2aTLtL1LoOUkDteA==
config:
  orrery:rootSecret:
    secure: v1:5D+IDgYF27g6W64p:xWlI7cnPOzI8OWCB6jKiWyJgOhNbAbuTpx8GXmH4CzLCc78iNA7YoPVUY5cGTq6lAqKarQOdmJMf//SQ6FHrD0DlWhTXp92DPkG1wleQDeM=
  orrery:experiment: released-ceramic.json
  orrery:target: local
