/// Advice for users who give a flag or key of blackbox_exporter that this program does not accept.
enum BlackboxEquivalents {
    static let flags: [String: String] = [
        "--config.check": "run 'quorum-exporter check-config --probe.config-file FILE'",
        "--config.enable-auto-reload": "leave it out: --probe.config-file is reloaded when it changes",
        "--config.auto-reload-interval": "leave it out: --probe.config-file is reloaded when it changes",
        "--timeout-offset": "leave it out: /probe takes 0.5 s off the scrape timeout, and a module's timeout can be shorter",
        "--web.route-prefix": "let the proxy remove the prefix, and put it in --web.external-url",
        "--history.limit": "leave it out: 'quorum-exporter watch show' has each prober's latest result",
        "--log.prober": "leave it out: /probe with debug=true and 'quorum-exporter probe' show a probe's details",
        "--web.systemd-socket": "use --web.listen-address",
    ]

    static let keys: [String: String] = ["modules": "a blackbox.yml goes to --probe.config-file"]
}
