encryptionsalt: v1:cmz88plmBbA=:v1:MArdpm+mYZW2R9c4:8PMk+q7CWyvewQuCzR1zAIRGy3qN8Q==
config:
  orrery:rootSecret:
    secure: v1:Xg+2/DjWdzVHvDJj:pJj1Ul1NOCdyiztbVXK2QEW7gPgCUjsF3Ec1LylElNdNj0Ly7p/CQ1GAtAbWSrifa8yMIC0bg3bbP5teaJyHXw9IlgeBdykCBA0zZvYf5lM=
  orrery:experiment: released-kv.json
  orrery:target: local
