package dev.runbook.engine.runtime.journal;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.runtime.journal.RunEvent.MissingPlanParts;
import dev.runbook.engine.runtime.journal.RunEvent.RunBegan;
import dev.runbook.engine.runtime.journal.RunEvent.RunPlanned;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/**
 * The file in which a host stores its share of a plan, so that another controller can take over the run. The file has
 * three sections:
 *
 * <ol>
 *   <li>the outline of the plan, as two journal records;
 *   <li>the {@link Index};
 *   <li>the host's own {@link PlanPart}.
 * </ol>
 *
 * <p>The first two sections are the same on every host, and their SHA-256 identifies the plan. No host stores the values of the
 * inputs or the content of the controller's actions.
 */
public record HostPlanFile(String text) {
    /** The layout that this version reads and writes. The outline also has a {@link RunEvent#FORMAT}. */
    private static final int FORMAT = 2;

    /** No section contains this line, because sections consist of JSON or base64. */
    private static final String SEPARATOR = "\n--\n";

    /**
     * The section that names the parts of the plan.
     *
     * @param partSha256 the SHA-256 of each host's own section
     */
    public record Index(int format, Map<String, String> partSha256) {
        public Index {
            partSha256 = new TreeMap<>(partSha256);
        }
    }

    /**
     * The section that only one host stores.
     *
     * @param salt keeps other hosts from testing guesses against the digest of the section
     */
    record OwnDocument(String host, String salt, PlanPart part) {
        OwnDocument {
            Objects.requireNonNull(host);
            Objects.requireNonNull(part);
        }
    }

    /**
     * The start event and the plan of a run, as far as they were read from the hosts.
     *
     * @param sha256 see {@link HostPlanFile#computeSha256}
     */
    public record StoredPlan(RunBegan began, RunPlanned planned, String sha256) {}

    /** Returns the file of each host that stores a part of the plan. */
    public static Map<String, HostPlanFile> split(RunBegan began, RunPlanned planned, Set<String> hosts) {
        var sections = new TreeMap<String, String>();
        for (var host : hosts) {
            var salt = UUID.randomUUID().toString();
            sections.put(host, encode(new OwnDocument(host, salt, PlanPart.ofHost(began, planned, host))));
        }
        var digests = new TreeMap<>(sections);
        digests.replaceAll((_, section) -> Sha256.hashText(section));
        var outline = JournalFile.serializeEvent(List.of(PlanPart.outline(began), PlanPart.outline(planned, hosts)));
        var index = new Index(FORMAT, digests);
        var shared = StoredPlanCompression.compress(outline) + SEPARATOR + encode(index) + SEPARATOR;
        var files = new TreeMap<String, HostPlanFile>();
        sections.forEach((host, section) -> files.put(host, new HostPlanFile(shared + section)));
        return files;
    }

    /**
     * Returns the hex SHA-256 that identifies the plan. The result is the same on every host of a run, but only if the
     * host's own section matches the digest that the index has for that host.
     */
    public String computeSha256(String host) {
        var sections = listSections();
        try {
            if (sections.size() == 3
                    && Sha256.hashText(sections.get(2))
                            .equals(decode(sections.get(1), Index.class)
                                    .partSha256()
                                    .get(host))) {
                return computeSharedSha256(sections);
            }
        } catch (IOException unreadableIndex) {
            // Like any other damage, this results in a digest that no other host has.
        }
        return Sha256.hashText(text + host);
    }

    private static String computeSharedSha256(List<String> sections) {
        return Sha256.hashText(sections.get(0) + SEPARATOR + sections.get(1));
    }

    private List<String> listSections() {
        return List.of(text.split(SEPARATOR, 3));
    }

    /**
     * Puts a plan together from the files of some of its hosts. The actions of the other hosts and of the controller are {@link
     * WithheldAction}s.
     *
     * @param files at least one file. All files must have the same {@link #computeSha256}.
     * @throws IOException if a file is corrupt
     */
    public static StoredPlan join(List<HostPlanFile> files) throws IOException {
        var sections = files.getFirst().listSections();
        var events = JournalFile.parseEvents(StoredPlanCompression.decompress(sections.getFirst()));
        if (events.size() != 2
                || !(events.getFirst() instanceof RunBegan began)
                || !(events.getLast() instanceof RunPlanned planned)
                || planned.missing().isPresent()) {
            throw new IOException("the plan file on the host does not contain both a run start record and a plan");
        }
        if (sections.size() != 3
                || decode(sections.get(1), JsonNode.class).path("format").asInt(0) != FORMAT) {
            throw UnsupportedJournalException.forUnknownPlanFile();
        }
        var index = decode(sections.get(1), Index.class);
        var documents = new TreeMap<String, OwnDocument>();
        for (var file : files) {
            var section = file.listSections().getLast();
            var document = decode(section, OwnDocument.class);
            if (!Sha256.hashText(section).equals(index.partSha256().get(document.host()))) {
                throw new IOException("the host's part of the plan does not match its digest");
            }
            documents.put(document.host(), document);
        }
        var parts = new ArrayList<PlanPart>();
        documents.values().forEach(document -> parts.add(document.part()));
        var sha256 = computeSharedSha256(sections);
        var absent = index.partSha256().keySet().stream()
                .filter(host -> !documents.containsKey(host))
                .toList();
        return merge(began, planned, parts, absent, sha256);
    }

    /**
     * Returns whether a stored plan is what the hosts return for the given complete plan.
     *
     * @param hosts the hosts that store a part of the plan
     */
    public static boolean isStoredFormOf(StoredPlan stored, RunBegan began, RunPlanned planned, Set<String> hosts) {
        var absent = stored.planned().missing().orElseThrow().hosts();
        var parts = new ArrayList<PlanPart>();
        for (var host : new TreeSet<>(hosts)) {
            if (!absent.contains(host)) {
                parts.add(PlanPart.ofHost(began, planned, host));
            }
        }
        return stored.equals(
                merge(PlanPart.outline(began), PlanPart.outline(planned, hosts), parts, absent, stored.sha256()));
    }

    private static StoredPlan merge(
            RunBegan began, RunPlanned planned, Collection<PlanPart> parts, List<String> absentHosts, String sha256) {
        var missing = new MissingPlanParts(sha256, absentHosts, /* controller= */ true);
        return new StoredPlan(PlanPart.merge(began, parts), PlanPart.merge(planned, parts, missing), sha256);
    }

    private static String encode(Object value) {
        return StoredPlanCompression.compress(JournalCodec.encodeValue(value));
    }

    private static <T> T decode(String section, Class<T> type) throws IOException {
        return JournalCodec.decodeValue(StoredPlanCompression.decompress(section), type);
    }
}
