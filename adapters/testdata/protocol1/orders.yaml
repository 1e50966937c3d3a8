# holdfast checks every guarantee declared here: remove those that your lock does not give.
# https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md#lock-files
command: python3 orders_adapter.py
abilities: [extend]
warm_up: true
