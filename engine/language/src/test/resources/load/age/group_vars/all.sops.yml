ansible_password: ENC[AES256_GCM,data:ldZBxSK1X2kEL0bYnswg,iv:QbVGbsEUEWtCgYRqn5YTzDve7AR+agMkwjLhFbw3l8o=,tag:H8OVfm7LataMdBlWNu6uBQ==,type:str]
tries: ENC[AES256_GCM,data:Mg==,iv:iO8ihZGkarmKSjk3vbtVGo9pNnwY0SB+eDkrEjyOk4U=,tag:tjEfmFY0qqMpAtQjUixOTQ==,type:int]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBKelA3TEM3bjh6RkF6NEtK
            bThldTMrYWhHTGZ3YmpqLytUamtHeEREa1M0CjFKWnM3WEpnVmxHWkwxVEZTVXhY
            a2tpUUtWenVwSGVENEc0RlBaVjFrRVkKLS0tIHc2Wm9RR1ZxREtMb3FKKzRaWHdj
            Ynl5Z01VOXE4YWlESjFUeFlNVmsvbHMKKPlVRoj7mH3OZ1Mbex6PtHA5pJkPju0y
            PiXNpkq8XNND8Ey3pEnsS3BIMADZp0danU/nVqrdB6IHbDaA1uRBMw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1r0lxh9sntd7lrr3ugm4kn3yfnvue5j6yartrp5epeaw0e2tl7v6qg5dfwy
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBOc3U3eFY4N3VKM3VZVWZE
            czRrb1R5cHE3ZlhRSk1ScGJBNWUxZnZudzFrClU0bXZTZGhHOGp5WGFHTEU1dk85
            SFJnY3N3OXB0N2VodXBYRlRJRWh0bk0KLS0tIDNjem9DU0dvemtuRkNhTm55ZDU3
            UTdheE52WVBZWTcyNWttWnVHalcvZWcKSxlxhhAX7kkxkiiqWRVOQWhiMxXDnPRx
            dPSqvrp96gRsn3eYY+kRxdsLzlAv/ktEqX+FNGNuGjDvc1gIWCReBQ==
            -----END AGE ENCRYPTED FILE-----
          recipient: age14gwfud7lj7ddk3xt9qdfm2ef5ghadjcpj4yax8tlw7v2z597cyvqge2wf3
    lastmodified: "2026-12-20T15:24:21Z"
    mac: ENC[AES256_GCM,data:XWQPZ/2Y2kLasx5uH4hB7thr0UusW+cy4uBob2u5dgfqk8dxxKMKNOjNDm9Hu51eHipwcWq5V9exLxrKh3Xw2TpqLggmo1MuKePVJkVSm3YgkxrXzvyM3iByFGIqOnqiTUOmjGZFhHQ2yWbv0SQtU5yYSjCjx37X7feg09TwOcs=,iv:BxTClijLzfOJmACayMXZi5Xpmdbg39BlVBx5Hl5Q0qM=,tag:eX2DYJRxauDmg28SqA6A2g==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.2
