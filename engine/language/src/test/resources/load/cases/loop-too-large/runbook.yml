hosts: etcd
vars:
  eleven: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
steps:
  - loop: "{{ eleven }}"
    block:
      - loop: "{{ eleven }}"
        block:
          - loop: "{{ eleven }}"
            say: hello
