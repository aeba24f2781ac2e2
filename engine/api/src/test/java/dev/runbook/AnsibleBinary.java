package dev.runbook;

import java.io.IOException;

/** Finds the Ansible that tests compare with. The property {@code differential.ansible} selects another binary. */
public final class AnsibleBinary {
    private AnsibleBinary() {}

    /**
     * Returns the path of ansible-playbook. The version in Debian 12 cannot serve as the reference, because it drops the
     * setuid bit, the ACL and the extended attributes of a replaced file, and ignores the group of a setgid directory.
     */
    public static String find() throws IOException {
        var selected = System.getProperty("differential.ansible");
        if (selected != null) {
            return selected;
        }
        try {
            var output = LocalBinaries.run(
                    Repository.ROOT, Repository.ROOT.resolve("fleet/ansible").toString());
            return output.lines().toList().getLast();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while unpacking Ansible", e);
        }
    }
}
