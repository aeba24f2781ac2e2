plugin: amazon.aws.aws_ec2
regions: {}
etcd: {hosts: {cp1: }}
