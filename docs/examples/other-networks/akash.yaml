# Prints a greeting. Its exposed port is served while it runs.
version: "2.0"
services:
  greeter:
    image: busybox:1.36
    command: [sh, -c]
    args: ['echo "Hello, $NAME"']
    env: [NAME=Akash]
    expose: [{port: 8000, to: [{global: true}]}]
profiles:
  compute:
    greeter:
      resources: {cpu: {units: 0.5}, memory: {size: 128Mi}, storage: {size: 64Mi}}
  placement:
    anywhere:
      pricing:
        greeter: {denom: uakt, amount: 100}
deployment:
  greeter:
    anywhere: {profile: greeter, count: 1}
