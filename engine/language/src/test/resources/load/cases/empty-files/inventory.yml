all: {hosts: {a: {}}}
