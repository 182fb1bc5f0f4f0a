encryptionsalt: v1:AZExqYmHGQE=:v1:h9Y6Z1Q3O5UVYjVs:iglTZ3YnFgjsRRZLzPA5j/eR/COGNQ==
config:
  orrery:rootSecret:
    secure: v1:JqzWvBI76y0ecNG+:hy+RkeUIpaPdPAlotTZDaBKxq7jyFxFvKayY3YvcGxVnRE9al5/K2CEEtKznpsnABnWL4OWhRvAgBvpHJDKihoBt0GrjNYq4XwPsOArTgGo=
  orrery:experiment: released-quorum.json
  orrery:target: local
