etcd: {hosts: {cp1: {a: 1, b: [x, {y: z}], c: {d: null}, e: 1.5, f: true}}}
