#!/bin/sh
# Creates the files of SecretSourcesTest in the current directory. Every secret starts with "zq-", except for the keys.
set -eu
umask 022
chmod 755 .
mkdir -p host/closed/open roles/quiet/tasks group_vars host_vars/a /run/sshd
echo zq-narrowed-old >host/narrowed
echo zq-widened-old >host/widened
echo zq-in-directory >host/closed/file
echo zq-removed >host/closed/removed
chmod 600 host/widened
chmod 700 host/closed
ln -s closed/file host/link
echo zq-source >source
echo '- copy: {dest: "{{ d }}/role", content: zq-role}' >roles/quiet/tasks/main.yml

umask 077
echo zq-vault-password >vault-password
echo zq-become-file >become-password
echo zq-age-passphrase >age-passphrase
echo 'value: zq-input' >inputs.yml
echo 'from_vault: zq-vault-value' >host_vars/a/vault.yml
ansible-vault encrypt --vault-password-file vault-password host_vars/a/vault.yml </dev/null >vault.log 2>&1
cp "$SOPS_FIXTURES/key.txt" age.key
cp "$SOPS_FIXTURES/group_vars/all.sops.yml" group_vars/
echo 'from_age: zq-age-value' | age --encrypt --identity age.key >host_vars/a/values.yml.age
echo 'from_sops: zq-sops-value' >host_vars/a/values.sops.yml
sops encrypt --age "$(age-keygen -y age.key)" --in-place host_vars/a/values.sops.yml
ssh-keygen -q -t ed25519 -N '' -f host.key
ssh-keygen -q -t ed25519 -a 1 -N zq-key-passphrase -f ssh.key
for name in tls other; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$name" \
        -addext subjectAltName=IP:127.0.0.1 -keyout "$name.pkcs8" -out "$name.crt"
    openssl ec -in "$name.pkcs8" -out "$name.key"
done
