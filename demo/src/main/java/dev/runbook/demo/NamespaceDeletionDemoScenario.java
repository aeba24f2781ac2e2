package dev.runbook.demo;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.fleet.TestCluster;

/** A demo that undoes an accident. It then deletes a namespace and restores the moment before, including an object that no backup has. */
final class NamespaceDeletionDemoScenario implements DemoScenario {
    private static final String COLUMNS = "--output=custom-columns=KIND:.kind,NAME:.metadata.name,UID:.metadata.uid";

    private String objectsBeforeDeletion = "";

    @Override
    public void createInitialData(Terminal terminal, TestCluster fleet) {
        runKubectl(terminal, fleet, "create", "namespace", "shop");
        runKubectl(terminal, fleet, "--namespace=shop", "create", "configmap", "prices", "--from-literal=apple=3");
        runKubectl(terminal, fleet, "--namespace=shop", "create", "service", "clusterip", "checkout", "--tcp=80");
        runKubectl(terminal, fleet, "create", "namespace", "blog");
        runKubectl(terminal, fleet, "--namespace=blog", "create", "configmap", "prices", "--from-literal=advert=5");
    }

    /** Deletes objects in two namespaces with one command. */
    void causeAccident(Terminal terminal, TestCluster fleet) {
        runKubectl(
                terminal, fleet, "delete", "configmaps", "--all-namespaces", "--field-selector=metadata.name=prices");
    }

    String readContent(Terminal terminal, TestCluster fleet) {
        return runKubectl(
                terminal,
                fleet,
                "get",
                "configmaps",
                "--all-namespaces",
                "--field-selector=metadata.name=prices",
                "--output=custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,DATA:.data");
    }

    @Override
    public void changeDataAfterBackup(Terminal terminal, TestCluster fleet) {
        runKubectl(terminal, fleet, "--namespace=shop", "create", "configmap", "newer-than-backup");
        objectsBeforeDeletion = listObjects(terminal, fleet);
        runKubectl(terminal, fleet, "delete", "namespace", "shop");
        runKubectl(terminal, fleet, "get", "namespaces");
    }

    @Override
    public boolean restoresPointInTime() {
        return true;
    }

    @Override
    public boolean verifyRestoredData(Terminal terminal, TestCluster fleet) {
        runKubectl(terminal, fleet, "get", "namespaces");
        return listObjects(terminal, fleet).equals(objectsBeforeDeletion);
    }

    private static String listObjects(Terminal terminal, TestCluster fleet) {
        return runKubectl(
                terminal,
                fleet,
                "--namespace=shop",
                "get",
                "namespace/shop",
                "configmap/prices",
                "service/checkout",
                "configmap/newer-than-backup",
                "--ignore-not-found",
                COLUMNS);
    }

    /** Runs kubectl, prints the command and its output, and returns the output. */
    private static String runKubectl(Terminal terminal, TestCluster fleet, String... arguments) {
        var command = "kubectl " + String.join(" ", arguments);
        terminal.println("   $ " + command);
        var output = fleet.runKubectl(arguments).requireSuccess(command);
        output.lines().forEach(line -> terminal.println("   " + line));
        return output;
    }
}
