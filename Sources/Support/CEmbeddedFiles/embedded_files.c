// The files that are compiled into the program. Clang lists each as a dependency, so an edit causes a rebuild.
// SwiftPM's own `embedInCode` makes array literals, which Swift compiles very slowly.
#include "embedded_files.h"

#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char runbooks_md[] = {
#embed "../../../docs/runbooks.md"
};
static const unsigned char quorum_cluster_json[] = {
#embed "../../../grafana/quorum-cluster.json"
};
static const unsigned char quorum_targets_json[] = {
#embed "../../../grafana/quorum-targets.json"
};
static const unsigned char install_machine_sh[] = {
#embed "../../../packaging/install-machine.sh"
};
static const unsigned char machine_yaml[] = {
#embed "../../../packaging/compose/machine.yaml"
};
static const unsigned char alertmanager_example_yml[] = {
#embed "../../../rules/alertmanager.example.yml"
};
static const unsigned char alertmanager_tmpl[] = {
#embed "../../../rules/alertmanager.tmpl"
};
static const unsigned char quorum_rules_yml[] = {
#embed "../../../rules/quorum.rules.yml"
};
static const unsigned char public_css[] = {
#embed "../../Web/PublicPage/Resources/public.css"
};
static const unsigned char public_html[] = {
#embed "../../Web/PublicPage/Resources/public.html"
};
static const unsigned char public_js[] = {
#embed "../../Web/PublicPage/Resources/public.js"
};
static const unsigned char arrows_js[] = {
#embed "../../Web/StatusPage/Resources/arrows.js"
};
static const unsigned char chart_js[] = {
#embed "../../Web/StatusPage/Resources/chart.js"
};
static const unsigned char details_js[] = {
#embed "../../Web/StatusPage/Resources/details.js"
};
static const unsigned char feed_js[] = {
#embed "../../Web/StatusPage/Resources/feed.js"
};
static const unsigned char filters_js[] = {
#embed "../../Web/StatusPage/Resources/filters.js"
};
static const unsigned char findings_js[] = {
#embed "../../Web/StatusPage/Resources/findings.js"
};
static const unsigned char grid_js[] = {
#embed "../../Web/StatusPage/Resources/grid.js"
};
static const unsigned char history_js[] = {
#embed "../../Web/StatusPage/Resources/history.js"
};
static const unsigned char list_js[] = {
#embed "../../Web/StatusPage/Resources/list.js"
};
static const unsigned char members_js[] = {
#embed "../../Web/StatusPage/Resources/members.js"
};
static const unsigned char page_css[] = {
#embed "../../Web/StatusPage/Resources/page.css"
};
static const unsigned char page_html[] = {
#embed "../../Web/StatusPage/Resources/page.html"
};
static const unsigned char page_js[] = {
#embed "../../Web/StatusPage/Resources/page.js"
};
static const unsigned char planned_js[] = {
#embed "../../Web/StatusPage/Resources/planned.js"
};
static const unsigned char plot_js[] = {
#embed "../../Web/StatusPage/Resources/plot.js"
};
static const unsigned char report_js[] = {
#embed "../../Web/StatusPage/Resources/report.js"
};
static const unsigned char timeline_js[] = {
#embed "../../Web/StatusPage/Resources/timeline.js"
};
static const unsigned char silences_js[] = {
#embed "../../Web/StatusPage/Resources/silences.js"
};
static const unsigned char strips_js[] = {
#embed "../../Web/StatusPage/Resources/strips.js"
};
static const unsigned char target_js[] = {
#embed "../../Web/StatusPage/Resources/target.js"
};
static const unsigned char targets_js[] = {
#embed "../../Web/StatusPage/Resources/targets.js"
};
static const unsigned char tools_js[] = {
#embed "../../Web/StatusPage/Resources/tools.js"
};
static const unsigned char uptime_js[] = {
#embed "../../Web/StatusPage/Resources/uptime.js"
};

static const struct {
    const char *name;
    const unsigned char *bytes;
    size_t count;
} files[] = {
    {"runbooks.md", runbooks_md, sizeof runbooks_md},
    {"quorum-cluster.json", quorum_cluster_json, sizeof quorum_cluster_json},
    {"quorum-targets.json", quorum_targets_json, sizeof quorum_targets_json},
    {"install-machine.sh", install_machine_sh, sizeof install_machine_sh},
    {"machine.yaml", machine_yaml, sizeof machine_yaml},
    {"alertmanager.example.yml", alertmanager_example_yml, sizeof alertmanager_example_yml},
    {"alertmanager.tmpl", alertmanager_tmpl, sizeof alertmanager_tmpl},
    {"quorum.rules.yml", quorum_rules_yml, sizeof quorum_rules_yml},
    {"public.css", public_css, sizeof public_css},
    {"public.html", public_html, sizeof public_html},
    {"public.js", public_js, sizeof public_js},
    {"arrows.js", arrows_js, sizeof arrows_js},
    {"chart.js", chart_js, sizeof chart_js},
    {"details.js", details_js, sizeof details_js},
    {"feed.js", feed_js, sizeof feed_js},
    {"filters.js", filters_js, sizeof filters_js},
    {"findings.js", findings_js, sizeof findings_js},
    {"grid.js", grid_js, sizeof grid_js},
    {"history.js", history_js, sizeof history_js},
    {"list.js", list_js, sizeof list_js},
    {"members.js", members_js, sizeof members_js},
    {"page.css", page_css, sizeof page_css},
    {"page.html", page_html, sizeof page_html},
    {"page.js", page_js, sizeof page_js},
    {"planned.js", planned_js, sizeof planned_js},
    {"plot.js", plot_js, sizeof plot_js},
    {"report.js", report_js, sizeof report_js},
    {"silences.js", silences_js, sizeof silences_js},
    {"strips.js", strips_js, sizeof strips_js},
    {"timeline.js", timeline_js, sizeof timeline_js},
    {"target.js", target_js, sizeof target_js},
    {"targets.js", targets_js, sizeof targets_js},
    {"tools.js", tools_js, sizeof tools_js},
    {"uptime.js", uptime_js, sizeof uptime_js},
};

const unsigned char *quorum_embedded_file(const char *name, size_t *count) {
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (strcmp(files[i].name, name) != 0) continue;
        *count = files[i].count;
        return files[i].bytes;
    }
    return NULL;
}
