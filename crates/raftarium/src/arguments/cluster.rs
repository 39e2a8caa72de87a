//! The option `--cluster`, with which a command selects the cluster that it works on.

use crate::error::Error;
use crate::nodes::config::Config;
use std::path::PathBuf;

/// The file that describes a cluster.
#[derive(clap::Args, Debug)]
pub(crate) struct ClusterFile {
    /// Config file of the cluster.
    #[arg(
        short = 'c',
        long = "cluster",
        value_name = "FILE",
        global = true,
        default_value = ClusterFile::DEFAULT_PATH
    )]
    pub(crate) path: PathBuf,
}

impl ClusterFile {
    /// The file that `raftarium cluster up` writes.
    pub(crate) const DEFAULT_PATH: &str = "raftarium-cluster/cluster.toml";

    pub(crate) fn read(&self) -> Result<Config, Error> {
        if !self.path.exists() {
            return Err(Error::Usage(format!(
                "there is no file {}. Start a cluster with `raftarium cluster up`, or name the file that describes yours with -c",
                self.path.display()
            )));
        }
        Config::read(&self.path)
    }
}
