package dev.runbook.engine.runtime.journal;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.runtime.journal.RunEvent.MissingPlanParts;
import dev.runbook.engine.runtime.journal.RunEvent.RunBegan;
import dev.runbook.engine.runtime.journal.RunEvent.RunPlanned;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/**
 * The file in which a host stores its share of a plan, so that another controller can take over the run. The file has
 * an entry for each stage, and an entry has three sections:
 *
 * <ol>
 *   <li>the outline of the stage as a journal record, which in the first entry follows the start record;
 *   <li>the {@link Index};
 *   <li>the host's own {@link PlanPart}.
 * </ol>
 *
 * <p>The first two sections are the same on every host, and their SHA-256 identifies the plan. No host stores the values of the
 * inputs or the content of the controller's actions.
 *
 * <p>Later entries are appended, which needs only one sync. A reader skips an entry that a crash has torn. An entry
 * replaces an earlier one for the same stage, which the controller had sent but never journaled or started.
 */
public record HostPlanFile(String text) {
    /** The layout that this version reads and writes. The outline also has a {@link RunEvent#FORMAT}. */
    private static final int FORMAT = 4;

    /** The ASCII record separator, as in RFC 7464. It surrounds each appended entry, so a torn entry damages no other. */
    private static final String ENTRY_SEPARATOR = "\u001e";

    /** No section contains this line, because sections consist of JSON or base64. */
    private static final String SEPARATOR = "\n--\n";

    /**
     * The section that names the parts of the plan.
     *
     * @param stage the zero-based position of the stage
     * @param partSha256 the SHA-256 of each host's own section
     */
    public record Index(int format, int stage, Map<String, String> partSha256) {
        public Index {
            partSha256 = new TreeMap<>(partSha256);
        }
    }

    /**
     * The section that only one host stores.
     *
     * @param salt keeps other hosts from testing guesses against the digest of the section
     * @param masked the texts in {@code part} that output must mask, because another controller lacks their variables
     */
    record OwnDocument(String host, String salt, PlanPart part, Optional<List<String>> masked) {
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
    public record StoredPlan(RunBegan began, RunPlanned planned, String sha256) {
        /** For a plan that was read from one host, returns the name of that host in the run. Needs the record of the hosts. */
        public Optional<String> findSourceHost() {
            var absent = planned.missing().map(MissingPlanParts::hosts).orElse(List.of());
            var recorded = began.call().supplementaryPlanDataOrEmpty().hosts().orElse(Collections.emptySortedMap());
            return began.hosts().stream()
                    .filter(host -> recorded.containsKey(host) && !absent.contains(host))
                    .findFirst();
        }
    }

    /** Returns the file of each host that stores a part of the plan. */
    public static Map<String, HostPlanFile> split(RunBegan began, RunPlanned planned, Set<String> hosts) {
        var outline = List.<RunEvent>of(PlanPart.outline(began), PlanPart.outline(planned, hosts));
        var end = planned.plan().hasLastStage() ? "" : ENTRY_SEPARATOR;
        var files = new TreeMap<String, HostPlanFile>();
        createEntries(0, outline, began.call().supplementaryPlanDataOrEmpty(), planned, hosts)
                .forEach((host, entry) -> files.put(host, new HostPlanFile(entry + end)));
        return files;
    }

    /** Returns the text that each host must append to its file for a later stage, whose position is zero-based. */
    public static Map<String, String> splitStage(int stage, RunPlanned planned, Set<String> hosts) {
        var entries = createEntries(
                stage, List.of(PlanPart.outline(planned, hosts)), SupplementaryPlanData.NONE, planned, hosts);
        entries.replaceAll((_, entry) -> ENTRY_SEPARATOR + entry + ENTRY_SEPARATOR);
        return entries;
    }

    private static Map<String, String> createEntries(
            int stage,
            List<RunEvent> outline,
            SupplementaryPlanData supplement,
            RunPlanned planned,
            Set<String> hosts) {
        var sections = new TreeMap<String, String>();
        for (var host : hosts) {
            var salt = UUID.randomUUID().toString();
            var part = PlanPart.ofHost(supplement, planned, host);
            var masked = Optional.of(OutputPolicy.current().listSecretsIn(JournalCodec.encodeValue(part)))
                    .filter(values -> !values.isEmpty());
            sections.put(host, encode(new OwnDocument(host, salt, part, masked)));
        }
        var digests = new TreeMap<>(sections);
        digests.replaceAll((_, section) -> Sha256.hashText(section));
        var shared = StoredPlanCompression.compress(JournalFile.serializeEvent(outline))
                + SEPARATOR
                + encode(new Index(FORMAT, stage, digests))
                + SEPARATOR;
        sections.replaceAll((_, section) -> shared + section);
        return sections;
    }

    /** The entry of one stage, which may be damaged. */
    private record Entry(List<String> sections) {
        static Entry parse(String text) {
            return new Entry(List.of(text.split(SEPARATOR, 3)));
        }

        String text() {
            return String.join(SEPARATOR, sections);
        }

        Optional<Index> findIndex() {
            try {
                return sections.size() == 3 ? Optional.of(decode(sections.get(1), Index.class)) : Optional.empty();
            } catch (IOException unreadableIndex) {
                // Callers treat this like any other damage to the entry.
                return Optional.empty();
            }
        }

        String hashOwnSection() {
            return Sha256.hashText(sections.getLast());
        }

        String hashSharedSections(String previousSha256) {
            return Sha256.hashText(previousSha256 + sections.get(0) + SEPARATOR + sections.get(1));
        }

        List<RunEvent> parseOutline() throws IOException {
            return JournalFile.parseEvents(StoredPlanCompression.decompress(sections.getFirst()));
        }

        RunPlanned parseLaterStage() throws IOException {
            var events = parseOutline();
            if (events.size() != 1 || !(events.getFirst() instanceof RunPlanned planned)) {
                throw new IOException("an entry of the plan file on the host does not contain a stage");
            }
            return planned;
        }
    }

    /** Returns the valid entry of each stage, in order. The first entry is returned even if it is damaged. */
    private List<Entry> listEntries() {
        var texts = List.of(text.split(ENTRY_SEPARATOR, -1));
        var entries = new ArrayList<>(List.of(Entry.parse(texts.getFirst())));
        for (var appended : texts.subList(1, texts.size())) {
            var entry = Entry.parse(appended);
            var index = entry.findIndex().orElse(null);
            if (index != null
                    && index.stage() > 0
                    && index.stage() <= entries.size()
                    && index.partSha256().containsValue(entry.hashOwnSection())) {
                entries.subList(index.stage(), entries.size()).clear();
                entries.add(entry);
            }
        }
        return entries;
    }

    /** Returns the hex SHA-256 that identifies the plan with all stages in this file. */
    public String computeSha256(String host) {
        return listStageDigests(host).getLast();
    }

    /**
     * Returns for each stage the hex SHA-256 that identifies the plan up to that stage. The result is the same on every host
     * of a run, but only if the host's own sections match the digests that the indexes have for that host.
     */
    public List<String> listStageDigests(String host) {
        var digests = new ArrayList<String>();
        var digest = "";
        for (var entry : listEntries()) {
            var expected = entry.findIndex().map(index -> index.partSha256().get(host));
            digest = expected.equals(Optional.of(entry.hashOwnSection()))
                    ? entry.hashSharedSections(digest)
                    : Sha256.hashText(digest + entry.text() + host);
            digests.add(digest);
        }
        return digests;
    }

    /** Returns this file without the stages after the one that has the given digest, or empty if no stage has it. */
    public Optional<HostPlanFile> limitTo(String host, String sha256) {
        int count = listStageDigests(host).indexOf(sha256) + 1;
        var entries = listEntries().subList(0, count).stream().map(Entry::text).toList();
        return count == 0 ? Optional.empty() : Optional.of(new HostPlanFile(String.join(ENTRY_SEPARATOR, entries)));
    }

    /** Returns whether the file has a stage at a zero-based position above 0, and that stage is not known to be a cleanup stage. */
    public boolean hasForwardStage(int stage) {
        var entries = listEntries();
        try {
            return stage < entries.size()
                    && entries.get(stage)
                                    .parseLaterStage()
                                    .plan()
                                    .stages()
                                    .getFirst()
                                    .kind()
                            != RunPlan.StageKind.CLEANUP;
        } catch (IOException unreadableOutline) {
            return true;
        }
    }

    /**
     * Puts a plan together from the files of some of its hosts. The actions of the other hosts and of the controller are {@link
     * WithheldAction}s.
     *
     * @param files at least one file. All files must have the same {@link #computeSha256}.
     * @throws IOException if a file is corrupt
     */
    public static StoredPlan join(List<HostPlanFile> files) throws IOException {
        var entries = files.getFirst().listEntries();
        var sections = entries.getFirst().sections();
        var events = entries.getFirst().parseOutline();
        if (events.size() != 2
                || !(events.getFirst() instanceof RunBegan began)
                || !(events.getLast() instanceof RunPlanned first)
                || first.missing().isPresent()
                || first.plan().stages().size() != 1
                || first.plan().stages().getFirst().firstStep() != 0) {
            throw new IOException("the plan file on the host does not contain both a run start record and a plan");
        }
        if (sections.size() != 3
                || decode(sections.get(1), JsonNode.class).path("format").asInt(0) != FORMAT) {
            throw UnsupportedJournalException.forUnknownPlanFile();
        }
        var plan = first.plan();
        var sha256 = entries.getFirst().hashSharedSections("");
        for (var entry : entries.subList(1, entries.size())) {
            var stage = entry.parseLaterStage().plan();
            if (!plan.canAppend(stage)) {
                throw new IOException(
                        "stage " + (plan.stages().size() + 1) + " on the host does not continue the plan");
            }
            plan = plan.append(stage);
            sha256 = entry.hashSharedSections(sha256);
        }
        var partsByHost = readParts(files);
        var absent = decode(sections.get(1), Index.class).partSha256().keySet().stream()
                .filter(host -> !partsByHost.containsKey(host))
                .toList();
        var parts = partsByHost.values().stream().flatMap(List::stream).toList();
        return merge(began, new RunPlanned(first.at(), plan, Optional.empty()), parts, absent, sha256);
    }

    private static Map<String, List<PlanPart>> readParts(List<HostPlanFile> files) throws IOException {
        var parts = new TreeMap<String, List<PlanPart>>();
        for (var file : files) {
            for (var entry : file.listEntries()) {
                var document = decode(entry.sections().getLast(), OwnDocument.class);
                var index = decode(entry.sections().get(1), Index.class);
                if (!entry.hashOwnSection().equals(index.partSha256().get(document.host()))) {
                    throw new IOException("the host's part of the plan does not match its digest");
                }
                document.masked().orElse(List.of()).forEach(OutputPolicy.current()::addStoredSecret);
                parts.computeIfAbsent(document.host(), _ -> new ArrayList<>()).add(document.part());
            }
        }
        return parts;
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
                parts.add(PlanPart.ofHost(began.call().supplementaryPlanDataOrEmpty(), planned, host));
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
