package dev.runbook.etcd.cluster.model;

/** Converts the name of an image in a manifest to the name under which a container runtime stores the image. */
public final class ImageNames {
    private static final String DEFAULT_REGISTRY = "docker.io";

    private ImageNames() {}

    /** Removes the tag from a name that also has a digest, as containerd and CRI-O do when they pull an image. */
    public static String removeRedundantTag(String image) {
        return image.replaceFirst(":[^:/@]*@", "@");
    }

    /**
     * Returns the name that {@code ctr} needs. The CRI plugin of containerd completes a name as Docker does, with a
     * registry, the repository {@code library} and the tag {@code latest}.
     */
    public static String toContainerdName(String image) {
        if (image.matches("sha256:\\p{XDigit}{64}")) {
            return image;
        }
        var name = removeRedundantTag(image);
        var first = name.substring(0, Math.max(0, name.indexOf('/')));
        boolean hasRegistry = first.matches("localhost|.*[.:A-Z].*");
        var registry = hasRegistry && !first.equals("index.docker.io") ? first : DEFAULT_REGISTRY;
        var path = hasRegistry ? name.substring(first.length() + 1) : name;
        var library = registry.equals(DEFAULT_REGISTRY) && !path.contains("/") ? "library/" : "";
        return registry + "/" + library + path + (path.contains(":") ? "" : ":latest");
    }
}
