//! Runs BERT embedding models in the sentence-transformers format on the node. A text that exceeds
//! the model's input length is split into windows, whose vectors are averaged.

mod bert;

use std::collections::HashMap;

use bytes::Bytes;
use lakewright_proto::{Error, ErrorCode};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokenizers::{EncodeOptions, Tokenizer};

use self::bert::{Bert, Config, Scratch};
use super::vectors::{add, unit};

/// Tokens per batch. Larger batches do not fit in the CPU caches.
const BATCH_SIZE: usize = 512;

/// The model configuration file.
pub const CONFIG: &str = "config.json";
/// The tokenizer file.
pub const TOKENIZER: &str = "tokenizer.json";
/// The weights file.
pub const WEIGHTS: &str = "model.safetensors";
/// Optional files that set the input length and the pooling mode.
pub const OPTIONAL: [&str; 2] = ["sentence_bert_config.json", "1_Pooling/config.json"];

#[derive(Debug, Default, Deserialize)]
struct Sentences {
    max_seq_length: Option<usize>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Pooling {
    pooling_mode_cls_token: bool,
    pooling_mode_mean_tokens: bool,
}

fn token_ids(
    tokenizer: &Tokenizer,
    text: &str,
    options: EncodeOptions,
) -> tokenizers::Result<Vec<u32>> {
    // Tokenizer files specify a fixed length, which would truncate or pad texts.
    let options = options.without_padding().without_truncation();
    let encodings = tokenizer.encode(text, &options).wait()?;
    Ok(encodings.iter().flat_map(|encoding| encoding.ids()).copied().collect())
}

fn invalid_file(file: &str, why: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::InvalidArgument, format!("model file {file}: {why}"))
}

fn read<T: DeserializeOwned>(file: &str, content: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(content).map_err(|e| invalid_file(file, e))
}

/// Checks that a model's [`CONFIG`] is supported.
///
/// # Errors
/// Returns `InvalidArgument` with the reason.
pub fn check(config: &[u8]) -> Result<(), Error> {
    #[derive(Deserialize)]
    struct Kind {
        model_type: String,
    }
    let Kind { model_type } = read(CONFIG, config)?;
    if model_type != "bert" {
        let why = format!("model type {model_type} is not supported; use a model of type bert");
        return Err(invalid_file(CONFIG, why));
    }
    read::<Config>(CONFIG, config).map(drop)
}

/// A part of a text that fits the model's input length.
struct Window {
    text: usize,
    tokens: Vec<u32>,
}

/// A model in memory.
pub struct Encoder {
    tokenizer: Tokenizer,
    /// The start and end tokens.
    around: (u32, u32),
    /// Tokens per window, excluding the start and end tokens.
    window: usize,
    bert: Bert,
    /// Whether to use CLS pooling instead of mean pooling.
    by_first: bool,
    bytes: usize,
}

impl std::fmt::Debug for Encoder {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a model with {} dimensions", self.bert.width())
    }
}

impl Encoder {
    /// Returns the size of the weights in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Loads a model from its files, keyed by name.
    ///
    /// # Errors
    /// Returns `InvalidArgument` if a file is missing or invalid.
    pub fn new(mut files: HashMap<String, Bytes>) -> Result<Self, Error> {
        let weights =
            files.remove(WEIGHTS).ok_or_else(|| invalid_file(WEIGHTS, "the file is missing"))?;
        let bytes = weights.len();
        let file =
            |name: &str| files.get(name).ok_or_else(|| invalid_file(name, "the file is missing"));
        check(file(CONFIG)?)?;
        let config: Config = read(CONFIG, file(CONFIG)?)?;
        let [sentences, pooling] = OPTIONAL.map(|name| files.get(name));
        let sentences: Sentences =
            sentences.map(|f| read(OPTIONAL[0], f)).transpose()?.unwrap_or_default();
        let pooling: Pooling =
            pooling.map(|f| read(OPTIONAL[1], f)).transpose()?.unwrap_or_default();
        if !pooling.pooling_mode_cls_token
            && !pooling.pooling_mode_mean_tokens
            && files.contains_key(OPTIONAL[1])
        {
            return Err(invalid_file(OPTIONAL[1], "only mean and CLS pooling are supported"));
        }
        let tokenizer = tokenizers::from_bytes(file(TOKENIZER)?)
            .map_err(|e| invalid_file(TOKENIZER, e.to_string()))?;
        let around = token_ids(&tokenizer, "", EncodeOptions::default())
            .map_err(|e| invalid_file(TOKENIZER, e.to_string()))?;
        let [first, last] = around[..] else {
            return Err(invalid_file(
                TOKENIZER,
                "the tokenizer must add one start token and one end token",
            ));
        };
        let longest = config.max_position_embeddings;
        let window = sentences.max_seq_length.unwrap_or(longest).min(longest);
        Ok(Self {
            tokenizer,
            bytes,
            around: (first, last),
            window: window.saturating_sub(2).max(1),
            bert: Bert::new(config, &weights).map_err(|why| invalid_file(WEIGHTS, why))?,
            by_first: pooling.pooling_mode_cls_token,
        })
    }

    /// Embeds texts as unit vectors, in order. This is CPU-intensive.
    ///
    /// # Errors
    /// Returns `InvalidArgument` if the tokenizer does not match the weights.
    pub fn vectors(&self, texts: &[String]) -> Result<Vec<Vec<f32>>, Error> {
        let windows = self.windows(texts)?;
        let mut sums = vec![Vec::new(); texts.len()];
        let mut scratch = Scratch::default();
        let mut rest = windows.as_slice();
        while !rest.is_empty() {
            let mut count = 0;
            let fit = rest.iter().take_while(|window| {
                count += window.tokens.len();
                count <= BATCH_SIZE
            });
            let (now, later) = rest.split_at(fit.count().max(1));
            let tokens: Vec<&[u32]> = now.iter().map(|window| window.tokens.as_slice()).collect();
            let unknown = || {
                invalid_file(
                    TOKENIZER,
                    "the tokenizer produces tokens that are not in the model's vocabulary",
                )
            };
            let numbers = self.bert.vectors(&tokens, &mut scratch).ok_or_else(unknown)?;
            let mut vectors = numbers.chunks_exact(self.bert.width());
            for window in now {
                let mut pooled = self.pooled(vectors.by_ref().take(window.tokens.len()));
                pooled.iter_mut().for_each(|x| *x *= window.tokens.len() as f32);
                if !pooled.is_empty() {
                    add(&mut sums[window.text], &pooled);
                }
            }
            rest = later;
        }
        let none =
            || Error::new(ErrorCode::Internal, "the model returned a zero or non-finite vector");
        sums.into_iter().map(|sum| unit(sum).ok_or_else(none)).collect()
    }

    fn windows(&self, texts: &[String]) -> Result<Vec<Window>, Error> {
        let mut windows = Vec::with_capacity(texts.len());
        for (text, words) in texts.iter().enumerate() {
            let encoded = token_ids(&self.tokenizer, words, EncodeOptions::no_specials())
                .map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))?;
            let ids = encoded.as_slice();
            let parts = if ids.is_empty() { vec![ids] } else { ids.chunks(self.window).collect() };
            for part in parts {
                let mut tokens = Vec::with_capacity(part.len() + 2);
                tokens.push(self.around.0);
                tokens.extend_from_slice(part);
                tokens.push(self.around.1);
                windows.push(Window { text, tokens });
            }
        }
        Ok(windows)
    }

    /// Pools token vectors into a unit vector. Returns an empty vector if it cannot be normalized.
    fn pooled<'a>(&self, tokens: impl Iterator<Item = &'a [f32]>) -> Vec<f32> {
        let mut sum = Vec::new();
        let counted = tokens.enumerate().filter(|(at, _)| *at == 0 || !self.by_first);
        counted.for_each(|(_, vector)| add(&mut sum, vector));
        unit(sum).unwrap_or_default()
    }
}
