hosts: etcd
inputs:
  a: {type: string, required: false, default: x, description: A text, choices: [x, y]}
  b: {type: int, default: -3}
  c: {type: bool, default: true}
  d: {type: duration, default: 500ms}
  e: {type: path, default: ~/a.db}
  f: {type: list, default: [a, 1]}
  g: {type: secret, default: 12}
  h: {default: without a type}
  i: {required: true}
  j: {}
  k: {type: string, default: 1.20}
  l: {required: true, default: }
steps:
  - commit:
