about: rslock's Redlock on tokio, asked again while its caller has patience
command: target/rslock-adapter
abilities: [extend, until]
quorum: true
drift: 0.01
silent_release: true
