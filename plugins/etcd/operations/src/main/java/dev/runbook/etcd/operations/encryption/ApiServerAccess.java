package dev.runbook.etcd.operations.encryption;

/**
 * The address of a host's own API server, and the files on that host with which a client connects to it.
 *
 * @param host an IP address that the serving certificate contains
 * @param caFile the CA certificate that signed the serving certificate
 * @param kubeconfig a kubeconfig whose current user has a client certificate or a token
 */
record ApiServerAccess(String host, int port, String caFile, String kubeconfig) {}
