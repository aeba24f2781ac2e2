ansible_user: ENC[AES256_GCM,data:G8jSQmihHG0Cemg=,iv:VIViShFxvxacaEnqrmm56Na/Ak/J0z0l9AbqOr8mxoM=,tag:A7c9ecp/FN3futAhqJ366g==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBEbWY4MytOMVo4R0dNWTVN
            NXF0NnZRWEpJV0tETTJ6VWVoZEswaEhWVXhFCkR1MFVPWk8wZzFBc0ZUSnRSajBR
            eFRaLy8yS3dnSjVwT0pwaHF0SHJDOW8KLS0tIDRMbzRDQjB1RDcwRmR1enI5cFVH
            bTBHZS9MOWdYNHRpNkR2ZVpnOExXcEEK+LKOCWybGQUYj8UMiXmVQuAJ3oHoa8ov
            qip9+gi4GkpfXMCN1v3EXUmUH3g/2/0tc9PHjNyqSDdbsL0BTR9H/g==
            -----END AGE ENCRYPTED FILE-----
          recipient: age14gwfud7lj7ddk3xt9qdfm2ef5ghadjcpj4yax8tlw7v2z597cyvqge2wf3
    lastmodified: "2026-12-20T15:24:21Z"
    mac: ENC[AES256_GCM,data:IW2+TGX572Pha0yLxW6kVAX0sNSBpQdkCL+EpYsI8b7ZVk1uaYT+9z9Al6Itkdj7EaH77sdid1rMA6Ma3Q7CgTltnECvsPKe/OGONidk2z6/M89O9MdCtJ4Upr2olHm+y7TONWjOn8LSYjwGC4XPugzRzolW9cS9vVT1sD0uq5g=,iv:iJYtYJIqf1QFmMcq0Zo2XYaq+wchCC00BV/i57vtJx4=,tag:KqtaquW2JdaMqnL/xBa2Eg==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.2
