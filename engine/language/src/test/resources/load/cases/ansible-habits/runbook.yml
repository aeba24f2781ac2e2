hosts: all
become: true
handlers: []
steps:
  - say: "/tmp/{{ name }}"
  - say: "{% if debug %}-v{% endif %}"
  - say: "{{range .items}}{{ .metadata.name }}{{end}}"
  - shell: id
  - community.general.ufw: {state: enabled}
  - ansible.builtin.say: hello
  - say: hello
    register: greeting
    with_items: [a, b]
  - block:
      - say: hello
    rescue: []
