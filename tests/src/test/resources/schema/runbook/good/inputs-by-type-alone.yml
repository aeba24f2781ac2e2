hosts: etcd
inputs: {a: string, b: int, c: bool, d: duration, e: path, f: list, g: secret}
steps:
  - commit:
