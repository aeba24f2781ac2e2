package dev.runbook.etcd.cluster.configcheck;

/** A field of a kubeconfig file that is recorded as a setting of the component that reads the file. */
public enum KubeconfigField {
    SERVER("server"),
    CERTIFICATE_AUTHORITY("certificate-authority"),
    CLIENT_CERTIFICATE("client-certificate"),
    CLIENT_KEY("client-key");

    private final String key;

    KubeconfigField(String key) {
        this.key = key;
    }

    String key() {
        return key;
    }

    /** Returns the name of the setting for this field in the file that another setting, such as --kubeconfig, names. */
    public String settingIn(String kubeconfig) {
        return key + " in " + kubeconfig;
    }
}
