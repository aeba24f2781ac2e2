package dev.runbook.fleet;

/** The container runtime of a host with a static pod, and the form of the name of its etcd image. */
public enum RuntimeKind {
    /** containerd 1.7, and an image with a tag and a digest. */
    DIGEST("stacked"),
    /** podman next to a stand-in for CRI-O and to the ctr of Docker, and an image with a tag and a digest. */
    PODMAN("podman"),
    /** containerd 2 at a socket of its own, and an image with a digest, but with neither a registry nor a tag. */
    CONTAINERD_2("containerd2");

    private final String recipe;

    RuntimeKind(String recipe) {
        this.recipe = recipe;
    }

    /** Returns the first argument of {@code images/build}. */
    String recipe() {
        return recipe;
    }
}
