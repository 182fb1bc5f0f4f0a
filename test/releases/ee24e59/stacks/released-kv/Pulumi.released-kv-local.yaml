encryptionsalt: v1:gcxlWnLvhL8=:v1:RFUEtk6I5OWZm7gQ:6JfysLxnT9Rj2iPNt5vs8jAyiaL0hw==
config:
  orrery:rootSecret:
    secure: v1:/e3m86XOGxV8UbdM:cb6z9LhvEuxspEalD9aDDtGH5KhzZVwqc7CU+1ftTIdMNbsrwNfX2U58LHdIWooaDUNTuDHPgqfW1N2FBASdYnloRLqT57ILPMf6AQWBCw8=
  orrery:experiment: released-kv.json
  orrery:target: local
