name: What only a host can tell
hosts: cp1
inputs:
  maybe: {type: string, required: false}
steps:
  - say: "{{ zones[5] }}"
  - say: "{{ zones[1] + (weight / 0) | string }}"
  - say: "{{ 'a' + wieght }}"
  - say: "{{ zones }}"
  - say: in {{ zones }}
  - say: {text: x, times: "{{ zones[0] }}"}
  - say: "{{ ansible_password }}"
  - say: x
    when: weight
  - say: x
    when: nothing is defined and nothing == 1
  - say: weighs {{ weight * 2 }}
    when: weight > 2 and "b" in zones
  - say: maybe {{ inputs.maybe }}
  - log-in: {user: a, password: "{{ zones[0] }}"}
