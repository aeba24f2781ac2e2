name: Lists, as they are typed
hosts: cp1
inputs:
  commas: list
  json: list
  yaml: list
  one: list
  empty: list
steps:
  - say: one
