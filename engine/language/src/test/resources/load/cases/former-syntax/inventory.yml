all: {hosts: {cp1: {name: PATH}}}
