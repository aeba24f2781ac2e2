# Everything but passwords stays readable.
all:
    vars:
        ansible_become: true
    hosts:
        cp1:
            ansible_host: 192.0.2.1
            ansible_port: 2222
            ansible_become_password: ENC[AES256_GCM,data:5pCuOr8JcFfA2Xc=,iv:eZ4kgqAPtSvkY9Xg6ludd5mY/KgcPqAbQ5CymUc+klo=,tag:TYMRx4CjFxJwzaVZt2V7Kg==,type:str]
        cp2:
            ansible_host: 192.0.2.2
    children:
        etcd:
            hosts:
                cp1: {}
                cp2: {}
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBTSGp0UmRQN0ttejN1M2dW
            YjV3emlqRjM0TFNmUjZRNXBGbDNhaS83TWxvCjZzcUhNSjc1R0lNZjduaURkOFg5
            azFNTGdKdXRaZUg3ZnRpTlpENXdsaUEKLS0tIFp0TUFaSnBySzBrenY4V3UwUmxU
            eG5BSEU0dVg4RlgxMDg1K3JzYTYrcVEKq02GpIQj8xVQMjwT6DK6mQe4um5t5+dN
            gC2JUsIQhG/dFMLUyMRaMrY2gwkmuBh6WFE3j2I+ZjBsj+ccL1+ABw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age14gwfud7lj7ddk3xt9qdfm2ef5ghadjcpj4yax8tlw7v2z597cyvqge2wf3
    lastmodified: "2026-12-20T15:24:12Z"
    mac: ENC[AES256_GCM,data:6861k26D45LBTDFzajnxXLmfK8/bOK0nZEXcFZ4+7KLi8zpeDH0Zn7KdM0ULGmV54sTNJNMVm2FZA1w3qNu/u9W4kEGYM6p11nRCVzwI0/X+kbxe2r0t4rZ9OJ5oE1gv/zfoQZjw+7/Na3wO0aPbukV6YU6bDEZdsdjMwiZmE3Y=,iv:gI5mDMN3y5T0Xc+PmEyIO6s7UxNO5b74D9pSyuGG//o=,tag:GmRikUxnlCwf7oXmH8hiFQ==,type:str]
    encrypted_regex: pass(word)?$
    version: 3.13.2
